/** Ten schedules that fire each minute. Their runs differ in length, so that they do not share their last write. */

import { setTimeout as sleep } from "node:timers/promises";

export function work({ democracy, jobs }) {
  for (let index = 0; index < 10; index++) {
    jobs.schedule(democracy, `job-${index}`, "* * * * *", () => sleep(200 + 300 * index));
  }
}
