/** A hunt uses prefetch, batches and refusals only on request, so these hunts request them. */
import { expect, test } from "vitest";
import { dated, sampled, slow } from "../../cases.ts";
import { emptyFolder } from "../../cli/cli.ts";
import { huntJson } from "../../cli/hunting.ts";

const hunt = async (options: string, runs: number, ...flags: string[]) => {
  const settings = `workers=2 ${options}`.split(" ").flatMap((one) => ["--set", `options.${one}`]);
  const args = ["work-queue", ...settings, "--runs", `${runs}`, "--time", "30m", ...flags];
  return (await huntJson(args, emptyFolder())).result;
};

test.each(["prefetch=4 batch=3 batchFailure=partial", "batch=2 whenBusy=refuse"])("%s survives a hunt", async (set) => {
  const { verdict, failures } = await hunt(set, sampled(3, 300), "--seed", `${dated(1)}`);
  expect([verdict, failures]).toEqual(["pass", []]);
});

test("a queue that accepts old receipts is caught when leases expire in the buffer", slow, async () => {
  const options = "prefetch=10 lease=100ms renew=false work=60ms";
  const { failures } = await hunt(options, 20, "--mutant", "old-token-settles");
  expect(failures.map(({ name }) => name)).toContain("only its holder settles a job");
});
