/**
 * A witness that the processes of one cluster share through a folder.
 *
 * @module
 */

import { link, readdir, readFile, rm, writeFile } from "node:fs/promises";
import type { Witness } from "../../src/host/witness.ts";

/** Keeps each text in a file that is named by its number. A hard link fails if another writer has taken that name. */
export function folderWitness(folder: string): Witness {
  const latest = async (): Promise<{ count: number; text: string | undefined }> => {
    const count = Math.max(0, ...(await readdir(folder)).map(Number).filter(Number.isInteger));
    return { count, text: count === 0 ? undefined : await readFile(`${folder}/${count}`, "utf8") };
  };
  return {
    read: async () => (await latest()).text,
    async swap(_key, expected, next): Promise<boolean> {
      const { count, text } = await latest();
      if (text !== expected) return false;
      const draft = `${folder}/draft-${Math.random()}`;
      await writeFile(draft, next);
      try {
        await link(draft, `${folder}/${count + 1}`);
        return true;
      } catch (error) {
        if (Object(error).code === "EEXIST") return false;
        throw error;
      } finally {
        await rm(draft);
      }
    },
  };
}
