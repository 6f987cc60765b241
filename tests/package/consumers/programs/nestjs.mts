// An application in NestJS. The compiler has no "experimentalDecorators" here, so it applies the decorators by hand.
import { NestFactory } from "@nestjs/core";
import { Democracy, type LeadContext } from "@polis/democracy";
import type { FiringContext, JobContext } from "@polis/democracy/jobs";
import {
  DemocracyModule,
  type DemocracyModuleAsyncOptions,
  type DemocracyModuleOptions,
  type DynamicDemocracyModule,
  type JobDefaults,
  RunOnce,
  Scheduled,
  type ScheduledOptions,
  WhileLeading,
  type WorkDecorator,
} from "@polis/democracy/nestjs";
import { local } from "@polis/democracy/witness";
import assert from "node:assert/strict";

let onLead = (_token: number): void => {};
const led = new Promise<number>((resolve) => onLead = resolve);

class Service {
  attempts: number[] = [];
  migrate({ attempt }: JobContext): void {
    this.attempts.push(attempt);
  }
  report({ at }: FiringContext): Date {
    return at;
  }
  relay({ token }: LeadContext): void {
    onLead(token);
  }
}

function decorate<Context>(key: keyof Service, decorator: WorkDecorator<Context>): void {
  decorator(Service.prototype, key, Object.getOwnPropertyDescriptor(Service.prototype, key)!);
}

const report: ScheduledOptions = {
  name: "report",
  timeZone: "Europe/Berlin",
  waitForCompletion: true,
  catchUp: "none",
  rerun: false,
  jitter: 1000,
  poll: 30_000,
  onError: console.error,
  patience: 1000,
  timeLimit: 60_000,
  retries: 1,
  backoff: 100,
};
decorate("migrate", RunOnce("migration", { retries: 0 }));
decorate("report", Scheduled("0 3 * * *", report));
decorate("report", Scheduled("0 4 * * *", { utcOffset: 60, disabled: true }));
decorate("relay", WhileLeading({ backoff: { first: 2000 } }));

const defaults: JobDefaults = { timeZone: "UTC", store: undefined };
const options: DemocracyModuleOptions = { ...local("nestjs"), ...defaults };
const later: DemocracyModuleAsyncOptions = { imports: [], inject: [], useFactory: () => options };
const atOnce: DynamicDemocracyModule = await DemocracyModule.forRoot(options);
assert.equal(atOnce.module, DemocracyModule);
assert.equal(atOnce.global, true);

const root = { module: class AppModule {}, imports: [DemocracyModule.forRootAsync(later)], providers: [Service] };
const app = await NestFactory.createApplicationContext(root, { logger: false });
assert.deepEqual(app.get(Service).attempts, [1]);
assert.equal(await led, app.get(Democracy).token);
await app.close();
console.log("done");
