// Checks the links in Markdown files. Plain JavaScript, because both Deno's tests and the npm suite use it.
import { posix } from "node:path";

const withoutCode = (text) => text.replaceAll(/^```.*?^```$/gmsu, "");

/** The anchors that GitHub, npm and JSR derive from the headings. */
function anchorsOf(text) {
  return [...withoutCode(text).matchAll(/^#+ (.*)$/gmu)]
    .map(([, title]) => title.toLowerCase().replaceAll(/[^\p{L}\d _-]/gu, "").replaceAll(" ", "-"));
}

/**
 * Finds the relative links whose file or heading is missing.
 *
 * @param {readonly string[]} paths Every file that a reader has.
 * @param {(path: string) => string} read Returns a file's text.
 * @returns {string[]} One line for each broken link.
 */
export function brokenLinks(paths, read) {
  const resolves = (path, link) => {
    const [file, anchor] = link.split("#");
    const target = file === "" ? path : posix.join(posix.dirname(path), file);
    return paths.includes(target) && (anchor === undefined || anchorsOf(read(target)).includes(anchor));
  };
  return paths.filter((path) => path.endsWith(".md")).flatMap((path) =>
    [...withoutCode(read(path)).matchAll(/\]\((?!\w+:)([^)\s]+)\)/gu)]
      .filter(([, link]) => !resolves(path, link)).map(([, link]) => `${path}: ${link}`)
  );
}
