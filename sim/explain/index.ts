/** Words: events, faults, figures and whole runs as people read them, in the terminal and the viewer alike. */
export {
  explainDifference, type ComparedRun, type Difference, type DifferenceOptions, type SideOfDifference, type ToldEvent,
} from "./difference.ts";
export { describeEvent, type Words } from "./event.ts";
export { describeFault, describeFaultEnd } from "./fault.ts";
export { differencesGiven, differingSettings, mutantOf, type GivenDifference } from "./given.ts";
export { endpointName, isClient, type Names } from "./names.ts";
export { byCount, countOf, formatBytes, formatCount, formatDuration, formatMetric, formatMoney, formatRatio, formatTime, NOTHING, timesOf } from "../text/units.ts";
export { formatInstant, formatTimeColumn } from "../text/times.ts";
export { operationText } from "./operation.ts";
export { circleName, inTime, keysBetween } from "./refutation.ts";
export { formatFields, formatValue, listOf } from "./value.ts";
