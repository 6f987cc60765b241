// Says that it has run, in whichever thread.
require("node:fs").writeSync(1, "preloaded\n");
