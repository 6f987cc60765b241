// A program that gives a decorated method its own election, and removes a handler as with an EventEmitter.
import { NestFactory } from "@nestjs/core";
import { Democracy, type LeadContext } from "@polis/democracy";
import { DemocracyModule, type LeadingOptions, WhileLeading } from "@polis/democracy/nestjs";
import { local } from "@polis/democracy/witness";
import assert from "node:assert/strict";

let onLead = (_lead: LeadContext): void => {};
const led = new Promise<LeadContext>((resolve) => onLead = resolve);

class Outbox {
  relay(lead: LeadContext): void {
    onLead(lead);
  }
}
const options: LeadingOptions = { election: "outbox" };
WhileLeading(options)(Outbox.prototype, "relay", Object.getOwnPropertyDescriptor(Outbox.prototype, "relay")!);

const root = { module: class AppModule {}, imports: [DemocracyModule.forRoot(local("outbox"))], providers: [Outbox] };
const app = await NestFactory.createApplicationContext(root, { logger: false });
const democracy = app.get(Democracy);
const { signal } = await led;
assert.deepEqual(Object.keys(democracy.elections()), ["outbox"]);

const removed = (): void => assert.fail("This handler was removed");
democracy.on("resigned", removed).removeListener("resigned", removed);
democracy.election("outbox").on("resigned", removed).removeListener("resigned", removed);
await app.close();
assert.equal(signal.reason.name, "AbortError");
console.log("done");
