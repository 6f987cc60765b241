// Mints one token on a Lease, and prints it.
import process from "node:process";
import { kubernetesLease } from "@polis/democracy/kubernetes";

const { options, term, election } = JSON.parse(process.argv[2]);
const lease = kubernetesLease({ ...options, name: "app" });
console.log(await lease.mint({ id: "app-0", term, election, signal: new AbortController().signal }));
process.exit();
