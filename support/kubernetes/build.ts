/**
 * Caches programs outside the repository. Those that conda-forge cannot supply are built from pinned Go modules.
 *
 * @module
 */

import { capture } from "../base/process.ts";
import { condaOffers, installFromConda } from "./conda.ts";
import { cacheFolder, isFile, KUBERNETES, moveIntoPlace, onPath } from "./program_cache.ts";
import { UnavailableError } from "./unavailable_error.ts";

const BUILD_TIMEOUT = 60 * 60_000;
const COREDNS = { name: "github.com/coredns/coredns", version: "v1.12.4" };

/** Build instructions for a program. */
interface Recipe {
  /** The approximate build time on two idle cores, for display. */
  readonly takes: string;
  readonly goMod: (folder: string) => Promise<string>;
  /** A custom main package, for modules whose own would include more than is needed. */
  readonly main?: string;
  /** The package to build. Defaults to `main`. */
  readonly target?: string;
  readonly values?: Readonly<Record<string, string>>;
}

/** CoreDNS with the plugins for cluster DNS and without the cloud provider plugins. */
const COREDNS_MAIN = `package main

import (
	"github.com/coredns/coredns/core/dnsserver"
	"github.com/coredns/coredns/coremain"
	_ "github.com/coredns/coredns/plugin/cache"
	_ "github.com/coredns/coredns/plugin/errors"
	_ "github.com/coredns/coredns/plugin/kubernetes"
	_ "github.com/coredns/coredns/plugin/ready"
)

func main() {
	dnsserver.Directives = []string{"ready", "errors", "cache", "kubernetes"}
	coremain.Run()
}
`;

/** Holds a pod's namespaces and reaps its orphans. */
const PAUSE_MAIN = `package main

import (
	"os"
	"os/signal"
	"syscall"
)

func main() {
	signals := make(chan os.Signal, 16)
	signal.Notify(signals)
	for received := range signals {
		switch received {
		case syscall.SIGINT, syscall.SIGTERM:
			return
		case syscall.SIGCHLD:
			for pid := 1; pid > 0; {
				pid, _ = syscall.Wait4(-1, nil, syscall.WNOHANG, nil)
			}
		}
	}
}
`;

const RECIPES = {
  "kube-apiserver": ofKubernetes("kube-apiserver", "10 to 20 minutes"),
  "kube-controller-manager": ofKubernetes("kube-controller-manager", "1 to 6 minutes"),
  "kube-scheduler": ofKubernetes("kube-scheduler", "half a minute"),
  kubelet: ofKubernetes("kubelet", "1 or 2 minutes"),
  "kube-proxy": ofKubernetes("kube-proxy", "1 or 2 minutes"),
  kubectl: ofKubernetes("kubectl", "1 or 2 minutes"),
  coredns: {
    takes: "1 or 2 minutes",
    goMod: async (folder: string) => {
      const theirs = (await download(folder, `${COREDNS.name}@${COREDNS.version}`)).goMod;
      return goMod(theirs, [`require ${COREDNS.name} ${COREDNS.version}`]);
    },
    main: COREDNS_MAIN,
  },
  pause: { takes: "a few seconds", goMod: () => Promise.resolve(goMod("go 1.27", [])), main: PAUSE_MAIN },
} satisfies Record<string, Recipe>;

/** A program that can be built here. */
export type BuiltProgram = keyof typeof RECIPES;

/** Returns a program's path: from the cache, from conda-forge, or else built. Throws an UnavailableError on failure. */
export async function obtain(program: BuiltProgram, say: (line: string) => void): Promise<string> {
  if (await isFile(`${cacheFolder()}/${program}`)) return `${cacheFolder()}/${program}`;
  await Deno.mkdir(cacheFolder(), { recursive: true });
  const installed = await condaOffers(program) ? await installFromConda(program, say) : undefined;
  if (installed === undefined && await onPath("go") === undefined) {
    throw new UnavailableError(
      `${program} is missing: install micromamba or Go, or set KUBEBUILDER_ASSETS to a folder with etcd and kube-apiserver`,
    );
  }
  return installed ?? await buildProgram(program, say);
}

async function buildProgram(program: BuiltProgram, say: (line: string) => void): Promise<string> {
  const recipe: Recipe = RECIPES[program];
  const target = `${cacheFolder()}/${program}`;
  say(`building ${program} once, which takes ${recipe.takes}`);
  const folder = await Deno.makeTempDir({ prefix: "democracy_build_" });
  try {
    await Deno.writeTextFile(`${folder}/go.mod`, await recipe.goMod(folder));
    if (recipe.main !== undefined) await Deno.writeTextFile(`${folder}/main.go`, recipe.main);
    const flags = Object.entries(recipe.values ?? {}).map(([name, value]) => `-X ${name}=${value}`);
    const output = `${folder}/${program}.built`;
    const linker = ["-s", "-w", ...flags].join(" ");
    await go(folder, ["build", "-trimpath", "-ldflags", linker, "-o", output, recipe.target ?? "."]);
    await moveIntoPlace(output, target);
    return target;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

function ofKubernetes(program: string, takes: string): Recipe {
  const [, major = "", minor = ""] = /^v(\d+)\.(\d+)/.exec(KUBERNETES.version) ?? [];
  const version = "k8s.io/component-base/version";
  return {
    takes,
    goMod: kubernetesModule,
    target: `k8s.io/kubernetes/cmd/${program}`,
    // Without these the program reports v0.0.0, which other components complain about.
    values: {
      [`${version}.gitVersion`]: KUBERNETES.version,
      [`${version}.gitMajor`]: major,
      [`${version}.gitMinor`]: minor,
    },
  };
}

/**
 * Kubernetes' go.mod points its libraries at staging directories. Building it as a dependency needs their published
 * versions.
 */
async function kubernetesModule(folder: string): Promise<string> {
  const name = "k8s.io/kubernetes";
  const theirs = (await download(folder, `${name}@${KUBERNETES.version}`)).goMod;
  const libraries = [...theirs.matchAll(/^(?:replace|\t)\s*(\S+) => \.\/staging\//gm)].map(([, library]) => library);
  const replaced = libraries.map((library) => `\t${library} => ${library} ${KUBERNETES.libraries}`);
  return goMod(theirs, [`require ${name} ${KUBERNETES.version}`, "replace (", ...replaced, ")"]);
}

/** Returns a wrapper go.mod with the Go version from `theirs`. */
function goMod(theirs: string, lines: readonly string[]): string {
  return ["module built", /^go .*$/m.exec(theirs)?.[0] ?? "", ...lines, ""].join("\n");
}

async function download(folder: string, module: string): Promise<{ readonly goMod: string }> {
  const answer = JSON.parse(await go(folder, ["mod", "download", "-json", module]));
  return { goMod: await Deno.readTextFile(answer.GoMod) };
}

async function go(cwd: string, args: readonly string[]): Promise<string> {
  const flags = Deno.env.get("GOFLAGS") ?? "";
  const { ok, stdout, stderr, timedOut } = await capture("go", args, {
    cwd,
    env: { CGO_ENABLED: "0", GOFLAGS: `${flags} -mod=mod`.trim() },
    timeout: BUILD_TIMEOUT,
  });
  if (ok) return stdout;
  const why = timedOut ? "it took longer than an hour" : stderr.trim().split("\n").slice(-5).join("\n");
  throw new UnavailableError(`Cannot build: "go ${args.join(" ")}" failed: ${why}`);
}
