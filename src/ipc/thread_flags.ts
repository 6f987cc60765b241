/**
 * Chooses which of the application's Node flags a thread gets. Passing all of them would fail in two ways: Node would
 * run the application's preloads again in each thread, and it refuses to start a thread with a flag that applies to the
 * whole process. So only known flags are passed on.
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
/**
 * The flags of Node's permission model. They are listed by name, because V8 also has flags that begin with `allow-`.
 */
const PERMISSION = /^(?:permission|allow-(?:fs-read|fs-write|net|worker|addons|child-process))$/u;
const PRELOAD = /^(?:r|require|import|loader)$/u;
/**
 * The preloads of Yarn's Plug'n'Play. They are the only ones passed on, because a thread finds no package without them.
 */
const PNP_FILE = /(?:^|[/\\=])\.pnp\.(?:c?js|loader\.mjs)$/u;

/** One flag. `name` lacks the dashes and any `no-` or `experimental-`. `words` are the flag and its value as given. */
interface Flag {
  readonly name: string;
  readonly words: string[];
}

/** Returns a thread's `execArgv`. A `--permission` from the command line applies to the thread only if `isConfined`. */
export function threadFlags(nodeOptions: string, execArgv: readonly string[], isConfined: boolean): string[] {
  const variable = flagsIn(wordsIn(nodeOptions));
  // A `--permission` in NODE_OPTIONS is always passed on, and then needs the `--allow-*` flags of both sources. Without
  // `--permission` those flags are dropped, because Node would refuse them.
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

/** Groups words into flags. A word that does not begin with a dash is the value of the flag before it. */
function flagsIn(words: readonly string[]): Flag[] {
  const flags: Flag[] = [];
  for (const word of words) {
    const name = /^--?(?:no-)?(?:experimental-)?([^=]*)/u.exec(word.replaceAll("_", "-"))?.[1];
    if (name === undefined) flags.at(-1)?.words.push(word);
    else flags.push({ name, words: [word] });
  }
  return flags;
}
