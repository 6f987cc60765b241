import { setTimeout as sleep } from "node:timers/promises";
import { Injectable } from "@nestjs/common";

/** Stands for your own provider. */
@Injectable()
export class Database {
  async migrate(): Promise<void> {
    console.log("Migrating");
    await sleep(500);
  }

  async writeReport(at: Date): Promise<void> {
    console.log(`Reporting for ${at.toISOString()}`);
    await sleep(500);
  }

  async relayOutboxUntil(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      console.log("Relaying the outbox");
      await sleep(1000, undefined, { signal });
    }
  }
}
