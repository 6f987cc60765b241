/**
 * Chooses which of the application's Node flags a thread gets. Node would run the preloads of `NODE_OPTIONS` again in
 * each thread, and refuses to start one that is given a flag for the whole process. So only known flags are passed on.
 *
 * @module
 */

/** The flags that Node keeps for each thread, and that matter to this library or to a store's driver. */
const PASSED_ON = [
  // Connections
  /^(?:tls-(?:min-.+|max-.+|keylog)|use-system-ca|use-env-proxy|dns-result-order|.*network-family-autoselection.*)$/u,
  // Modules
  /^(?:C|conditions|preserve-symlinks(?:-main)?|addons|package-map|require-module|(?:strip|transform)-types)$/u,
  // Diagnostics
  /^(?:enable-source-maps|(?:redirect-)?warnings|disable-warning|deprecation|(?:cpu|heap)-prof(?:-dir|-interval)?)$/u,
];
/** `--allow-natives-syntax` and the like are V8's. */
const PERMISSION = /^(?:permission|allow-(?:fs-read|fs-write|net|worker|addons|child-process))$/u;
const PRELOAD = /^(?:r|require|import|loader)$/u;
/** Yarn's Plug'n'Play, without which a thread finds no package. */
const PNP_FILE = /(?:^|[/\\=])\.pnp\.(?:c?js|loader\.mjs)$/u;

/** A flag without its prefixes, and its words as they were given. */
interface Flag {
  readonly name: string;
  readonly words: string[];
}

/** Returns a thread's `execArgv`. The command line's permission model applies to it only if `isConfined`. */
export function threadFlags(nodeOptions: string, execArgv: readonly string[], isConfined: boolean): string[] {
  const variable = flagsIn(wordsIn(nodeOptions));
  // A model that the variable turns on needs the grants of both. Node refuses grants without a model.
  const hasModel = isConfined || variable.some(({ name }) => name === "permission");
  return [...variable, ...flagsIn(execArgv)].filter(({ name, words }) => {
    if (PERMISSION.test(name)) return hasModel;
    return PRELOAD.test(name) ? PNP_FILE.test(words.at(-1)!) : PASSED_ON.some((names) => names.test(name));
  }).flatMap(({ words }) => words);
}

/** Splits as Node does: at spaces outside double quotes, within which a backslash escapes. */
function wordsIn(text: string): string[] {
  const unquote = (_: string, inner: string): string => inner.replace(/\\(.)/gsu, "$1");
  return (text.match(/(?:[^ "]|"(?:\\.|[^"\\])*")+/gsu) ?? [])
    .map((word) => word.replace(/"((?:\\.|[^"\\])*)"/gsu, unquote));
}

/** A value that is a word of its own never begins with a dash. */
function flagsIn(words: readonly string[]): Flag[] {
  const flags: Flag[] = [];
  for (const word of words) {
    const name = /^--?(?:no-)?(?:experimental-)?([^=]*)/u.exec(word.replaceAll("_", "-"))?.[1];
    if (name === undefined) flags.at(-1)?.words.push(word);
    else flags.push({ name, words: [word] });
  }
  return flags;
}
