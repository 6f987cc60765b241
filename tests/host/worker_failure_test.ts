import { assertEquals } from "@std/assert";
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
