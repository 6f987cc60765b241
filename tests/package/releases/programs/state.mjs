// A lone member with a state file. It prints the token of each election and how long it waited for it, and then ends
// without a hand-over, so that its votes stay in the file.
import process from "node:process";

const { wall, patience, ...options } = JSON.parse(process.argv[2]);
if (wall !== undefined) Date.now = () => wall + Math.round(performance.now());
const { Democracy } = await import("@polis/democracy");

const started = performance.now();
const democracy = new Democracy({ ...options, peers: [], id: "a", isolation: "none", handOverOnExit: false });
await democracy.ready;
setTimeout(() => {
  console.error(`Nobody leads: ${democracy.quorum().why}`);
  process.exit(1);
}, patience);
const leads = await Promise.all(
  ["", "invoices", "Bücher/2"].map((name) =>
    (name === "" ? democracy : democracy.election(name))
      .lead(({ token }) => ({ name, token, waited: performance.now() - started }))
  ),
);
process.stdout.write(JSON.stringify(leads), () => process.exit());
