/** Installs the package with the older versions of npm that the README supports. */

import { freshClone, holdInstalls } from "./installs.ts";

for (const npm of ["10", "11"]) {
  Deno.test(`the documented installs with npm ${npm}`, async (t) => {
    using clone = await freshClone();
    await holdInstalls(t, clone, npm);
  });
}
