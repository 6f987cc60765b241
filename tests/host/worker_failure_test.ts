import { assertEquals } from "@std/assert";
import { PermissionError } from "../../src/base/errors.ts";
import { explainWorkerFailure, type FailedWorker } from "../../src/host/worker_failure.ts";

Deno.test("only a missing module blames a bundler", () => {
  const cases: [Error, Partial<FailedWorker>, boolean][] = [
    [new Error("Cannot find module '/app/main.js'"), {}, true],
    [new Error('Module not found "file:///app/main.js".'), {}, true],
    [new Error('BuildMessage: ModuleNotFound resolving "/app/main.js" (entry point)'), {}, true],
    [Object.assign(new TypeError("Invalid URL"), { code: "ERR_INVALID_URL" }), {}, true],
    [new Error("the module URL is not available in CommonJS"), { url: undefined }, true],
    [new Error("EMFILE: too many open files"), {}, false],
    [new Error("The worker ended with exit code 1"), {}, false],
    [new Error("JS heap out of memory"), { hasStarted: true, isGiven: true }, false],
  ];
  for (const [cause, facts, isBlamed] of cases) {
    const error = explainWorkerFailure(cause, {
      url: "file:///app/main.js",
      isGiven: false,
      hasStarted: false,
      ...facts,
    });
    assertEquals([/bundler|workerUrl/u.test(error.message), error.cause], [isBlamed, cause], error.message);
  }
});

Deno.test("a missing permission names the flag of its runtime", () => {
  const flagFor = (fields, url = "file:///app/main.js") => {
    const error = explainWorkerFailure(Object.assign(new Error("no"), fields), {
      url,
      isGiven: false,
      hasStarted: false,
    });
    return [error instanceof PermissionError, /--allow-\w+/u.exec(error.message)?.[0]];
  };
  assertEquals(flagFor({ code: "ERR_ACCESS_DENIED", permission: "WorkerThreads" }), [true, "--allow-worker"]);
  assertEquals(flagFor({ name: "NotCapable" }), [true, "--allow-read"]);
  assertEquals(flagFor({ message: "Requires import access" }, "https://app.example/main.js"), [true, "--allow-net"]);
  assertEquals(flagFor({}), [false, undefined]);
});
