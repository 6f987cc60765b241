/**
 * Builds images for containerd without a registry. Each has one layer and uses the `docker save` format.
 *
 * @module
 */

import { dirname } from "node:path";
import { capture, mustRun } from "../../../support/base/process.ts";

/** The metadata of an image. */
export interface ImageOptions {
  readonly tag: string;
  readonly entrypoint: readonly string[];
  readonly command?: readonly string[];
  /** Defaults to an unprivileged user. */
  readonly user?: string;
  readonly environment?: readonly string[];
}

async function sha256(file: string): Promise<string> {
  const { ok, stdout, stderr } = await capture("sha256sum", [file]);
  if (!ok) throw new Error(`Cannot read ${file}: ${stderr}`);
  return stdout.split(" ")[0] ?? "";
}

/** Writes an image to `output` with the directory `root` as its file system. */
export async function packImage(root: string, output: string, options: ImageOptions): Promise<void> {
  const folder = await Deno.makeTempDir({ dir: dirname(output) });
  try {
    await mustRun("tar", [
      "--sort=name",
      "--owner=0",
      "--group=0",
      "--numeric-owner",
      "-C",
      root,
      "-cf",
      `${folder}/layer.tar`,
      ".",
    ]);
    const config = {
      architecture: Deno.build.arch === "aarch64" ? "arm64" : "amd64",
      os: "linux",
      config: {
        Entrypoint: options.entrypoint,
        Cmd: options.command ?? [],
        Env: ["PATH=/usr/bin:/bin", ...(options.environment ?? [])],
        User: options.user ?? "10001:10001",
        WorkingDir: "/",
      },
      history: [{ created_by: "packImage" }],
      rootfs: { type: "layers", diff_ids: [`sha256:${await sha256(`${folder}/layer.tar`)}`] },
    };
    await Deno.writeTextFile(`${folder}/config.json`, JSON.stringify(config));
    const manifest = [{ Config: "config.json", RepoTags: [options.tag], Layers: ["layer.tar"] }];
    await Deno.writeTextFile(`${folder}/manifest.json`, JSON.stringify(manifest));
    await mustRun("tar", ["-C", folder, "-cf", output, "manifest.json", "config.json", "layer.tar"]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Copies a program to `target` under `root`, and its shared libraries to their usual paths there. */
export async function copyProgram(program: string, root: string, target = program): Promise<void> {
  const { stdout } = await capture("ldd", [program]);
  const install = async (from: string, to: string): Promise<unknown> =>
    await mustRun("install", ["-D", await Deno.realPath(from), root + to]);
  await install(program, target);
  // An image has no cache of the loader, so it finds libraries only in the default folders, such as that of libc.
  const [, folder] = /(\/\S+)\/libc\.so/u.exec(stdout) ?? [];
  for (const [, name, path = ""] of stdout.matchAll(/(?:(\S+) => )?(\/\S+) \(0x/gu)) {
    await install(path, name === undefined || name.startsWith("/") ? path : `${folder}/${name}`);
  }
}
