import { expect, jest, test } from "@jest/globals";
import { Test } from "@nestjs/testing";
import { Democracy } from "@polis/democracy";
import { DemocracyModule } from "@polis/democracy/nestjs";
import { FakeDemocracy } from "@polis/democracy/testing";
import { local } from "@polis/democracy/witness";
import { Database } from "./database.js";
import { ReportService } from "./report.service.js";

test("migrates once, writes a report each day, and relays while it leads", async () => {
  const fake = new FakeDemocracy();
  const database = { migrate: jest.fn(), writeReport: jest.fn(), relayOutboxUntil: jest.fn() };
  const app = await Test.createTestingModule({
    imports: [DemocracyModule.forRoot(local("billing"))],
    providers: [ReportService, { provide: Database, useValue: database }],
  }).overrideProvider(Democracy).useValue(fake).compile();
  await app.init();
  expect(database.migrate).toHaveBeenCalledTimes(1);

  await fake.advance(2 * 24 * 60 * 60 * 1000);
  expect(database.writeReport).toHaveBeenCalledTimes(2);

  await fake.elect();
  expect(database.relayOutboxUntil).toHaveBeenCalledTimes(1);
  await app.close();
});
