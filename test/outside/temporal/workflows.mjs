/** The cases of ../temporal.test.ts as a user of Temporal's TypeScript SDK would write them. */
import * as wf from "@temporalio/workflow";

const activities = (options = {}) => wf.proxyActivities({ startToCloseTimeout: "60s", ...options });
const { work, reject } = activities();

export async function sequence() {
  await work(0);
  await work(0);
}

export async function parallel() {
  await Promise.all([work(2000), work(7000)]);
  await work(0);
}

export const retriesExhausted = () => activities({ retry: { maximumAttempts: 3, initialInterval: "200ms" } }).fail();

export const scheduleToClose = () => activities({ scheduleToCloseTimeout: "13s" }).fail();

export const startToClose = () => activities({ startToCloseTimeout: "2s", retry: { maximumAttempts: 2 } }).work(8000);

export async function saga() {
  await work(0);
  try {
    await reject();
  } catch (error) {
    await work(0);
    throw error;
  }
}

export async function timer() {
  await wf.sleep("1s");
  await work(0);
}

async function waitForApproval(timeout) {
  let isApproved = false;
  wf.setHandler(wf.defineSignal("approve"), () => void (isApproved = true));
  if (!(await wf.condition(() => isApproved, timeout))) throw wf.ApplicationFailure.create({ message: "no approval" });
}

export const signalInTime = () => waitForApproval("60s");

export const signalTimesOut = () => waitForApproval("1s");

export const cancelAndWait = () =>
  activities({ heartbeatTimeout: "5s", cancellationType: "WAIT_CANCELLATION_COMPLETED" }).beat();

export const cancelAtOnce = () => activities({ cancellationType: "TRY_CANCEL" }).work(15_000);

export const terminated = () => wf.sleep("60s");

export async function continued(isSecondRun) {
  await work(0);
  if (!isSecondRun) await wf.continueAsNew(true);
}
