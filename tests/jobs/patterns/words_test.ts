import { assertEquals } from "@std/assert";
import { wordsOf } from "../../../src/jobs/patterns/words.ts";

Deno.test("a schedule is put into words as it is read here, with the zone where that matters", () => {
  const cases = {
    "0 3 * * *": "At 03:00 every day (Europe/Berlin)",
    "@every 1h30m": "Every 90 minutes",
    "@every 24h": "Every day",
    "@weekly": "At 00:00 on Sunday (Europe/Berlin)",
    "*/10 * * * * *": "Every 10 seconds",
    "0/5 * * * *": "Every 5 minutes",
    "*/45 * * * *": "At minutes 0 and 45 of every hour (Europe/Berlin)",
    "0 */2 * * *": "Every 2 hours (Europe/Berlin)",
    "15 */2 * * *": "At minute 15 of hours 0, 2, 4 … 22 (Europe/Berlin)",
    "0 9-17 * * *": "Every hour from 09:00 to 17:00 (Europe/Berlin)",
    "*/5 9-17 * * MON-FRI": "Every 5 minutes from 09:00 to 17:59 on Monday to Friday (Europe/Berlin)",
    "CRON_TZ=Asia/Tokyo 30 2,14 * * FRI-SUN": "At 02:30 and 14:30 on Friday to Sunday (Asia/Tokyo)",
    "0 12 * * ? *": "At minute 12 of every hour (Europe/Berlin)",
    "5 0 12 ? * 2#1": "At 12:00:05 on the first Tuesday of the month (Europe/Berlin)",
    "0 0 1,L * MON": "At 00:00 on day 1 and the last day of the month and also on Monday (Europe/Berlin)",
    "0 0 13 * +5": "At 00:00 on day 13 of the month if it falls on Friday (Europe/Berlin)",
    "0 0 0 * JAN-MAR * 2030": "At 00:00 every day in January to March in 2030 (Europe/Berlin)",
  };
  for (const [pattern, words] of Object.entries(cases)) assertEquals(wordsOf(pattern, "Europe/Berlin"), words);
});

Deno.test("a pattern without words is given back", () => {
  for (const pattern of ["", "soon", "61 * * * *", "*/0 * * * *", "@every 0s", "@every", "0 0 0 * * * */2", null]) {
    assertEquals(wordsOf(pattern, "UTC"), pattern);
  }
});
