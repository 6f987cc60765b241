// Runs the thread tests in Deno, against the sources.
import "./suite/threads.mjs";
