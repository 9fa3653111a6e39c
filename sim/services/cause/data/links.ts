/**
 * Checks that the suspects (the requests and jobs that an explanation would show) are linked to the failure by their
 * data. Work that only came before it is no cause. This is for failures with no other evidence, such as an experiment.
 */
import { overlaps, writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import { IDENTIFIER, treeOf, type Focus } from "./focus.ts";
import { faultsOn, hasGoneWrong, type Suspects } from "./suspects.ts";

const isStored = ({ accesses }: Exchange): boolean => accesses.some(({ store }) => store !== "service");

/** The test's last request, if that got a server error or no response. The test then saw no data. */
function failedRequestOf({ failed, reads }: Focus): Exchange | undefined {
  const last = reads.findLast(({ work }) => work === failed);
  return last !== undefined && hasGoneWrong(last) ? last : undefined;
}

/**
 * `suspects`, if one of them has an identifier of the failure's message, served the failed test, or wrote what that
 * read. Otherwise only the request that failed, if a service got it.
 */
export function linkedSuspects(suspects: Suspects, focus: Focus): Suspects | undefined {
  const { failed, reads, failure } = focus;
  const request = failedRequestOf(focus);
  const handlers = request?.handler === undefined ? [] : treeOf(request.handler);

  // A handler can fail on what it has read, unless it could not read at all.
  const handlerQueries = handlers
    .flatMap(({ exchanges }) => exchanges)
    .filter((step) => isStored(step) && step.replied);
  const wroteInput = ({ exchanges }: Work): boolean =>
    exchanges
      .flatMap(writesOf)
      .some((write) => handlerQueries.some(({ accesses }) => accesses.some((access) => overlaps(write, access))));

  const testWorks = failed === undefined || (reads.length === 0 && failure.name !== "always") ? [] : treeOf(failed);
  const isLinked = (work: Work): boolean => {
    if (focus.relevanceOf(work) >= IDENTIFIER) return true;
    if (request === undefined) return testWorks.includes(work) || focus.isWriter(work);
    return !testWorks.includes(work) && wroteInput(work);
  };
  if (suspects.works.some(isLinked)) return suspects;

  const works = handlers.filter((work) => work.request !== undefined && hasGoneWrong(work.request)).slice(-2);
  if (works.length === 0) return undefined;
  return { match: undefined, works, landmarks: new Map(), faults: faultsOn(works, focus) };
}
