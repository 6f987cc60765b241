// The tests of threads run in Deno too, on the sources.
import "./suite/threads.mjs";
