// deno-lint-ignore-file verbatim-module-syntax -- Nest needs the injected classes at run time
import { Injectable } from "@nestjs/common";
import { Democracy, type LeadContext } from "@polis/democracy";
import type { FiringContext } from "@polis/democracy/jobs";
import { RunOnce, Scheduled, WhileLeading } from "@polis/democracy/nestjs";
import { Database } from "./database.js";

@Injectable()
export class ReportService {
  constructor(readonly democracy: Democracy, private readonly database: Database) {}

  @RunOnce("migrations-1")
  async migrate(): Promise<void> {
    await this.database.migrate();
  }

  @Scheduled("0 3 * * *", { name: "report", timeZone: "Europe/Berlin" })
  async report({ at }: FiringContext): Promise<void> {
    await this.database.writeReport(at);
  }

  @WhileLeading()
  async relay({ signal }: LeadContext): Promise<void> {
    await this.database.relayOutboxUntil(signal);
  }
}
