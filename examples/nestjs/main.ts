import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ClosedError, Democracy } from "@polis/democracy";
import { DemocracyModule } from "@polis/democracy/nestjs";
import { Database } from "./database.js";
import { options } from "./options.js";
import { ReportService } from "./report.service.js";

@Module({ imports: [DemocracyModule.forRoot(options)], providers: [Database, ReportService] })
class AppModule {}

async function bootstrap(): Promise<void> {
  const app = await NestFactory.create(AppModule);
  app.get(Democracy).on("error", (error) => {
    console.error(error);
    process.exit(1); // the member has failed for good, and runs no more jobs
  });
  app.enableShutdownHooks();
  await app.listen(process.env.PORT ?? 3000, process.env.HOST ?? "127.0.0.1");
}
bootstrap().catch((error) => {
  if (error instanceof ClosedError) return; // a signal during the start is not a failure
  console.error(error);
  process.exit(1); // a throw is not enough if an error tracker handles unhandled rejections
});
