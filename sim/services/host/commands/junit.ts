/** Reads JUnit XML, which most test runners can write. There is no standard, so only the common parts are used. */
import { parseXml, XmlElement } from "@rgrove/parse-xml";

export interface FailedTest {
  /** With its class or file. */
  readonly name: string;
  readonly message: string;
  /** As `file:line`. */
  readonly place: string | undefined;
  /** A later entry of the same test has passed, as after `gotestsum --rerun-fails`. */
  readonly hasPassedLater?: true;
}

export interface JunitReport {
  /** How many tests ran, and were not skipped. */
  readonly tests: number;
  readonly failures: readonly FailedTest[];
}

const MAX_MESSAGE_LENGTH = 2_000;
/** What runners write when the real message is in the element's text. */
const EMPTY_MESSAGE = /^\s*(failed|error|test failed|collection failure)?\s*$/i;
/** `go test` prints these around a test's own output. */
const PROGRESS_LINE = /^\s*(=== (RUN|PAUSE|CONT|NAME)|--- FAIL:).*$/gm;
/** A source position, such as `tests/test_api.py:12`. */
const PLACE =
  /([\w@./-]{1,300}\.(?:py|go|[cm]?[jt]sx?|rb|rs|php|java|kt|scala|cs|exs?|c|cc|cpp|sh|bats|feature)):(\d+)\b/g;
const LIBRARY = /node_modules\/|(site|dist)-packages\/|\/usr\/lib\/|\/gems\/|^Assert\w*\.java$/;

const childrenOf = (element: XmlElement): XmlElement[] =>
  element.children.filter((child) => child instanceof XmlElement);

const problemOf = (test: XmlElement) => childrenOf(test).find(({ name }) => name === "failure" || name === "error");
const identityOf = ({ attributes: { file, classname, name } }: XmlElement) => JSON.stringify([file, classname, name]);

/** The `testcase` elements at any depth. The loop also visits the elements that it appends. */
function casesIn(root: XmlElement): XmlElement[] {
  const found = [root];
  for (const element of found) {
    if (element.name !== "testcase") for (const child of childrenOf(element)) found.push(child);
  }
  return found.filter(({ name }) => name === "testcase");
}

/** The first `file:line` outside libraries. */
export function placeInText(text: string): string | undefined {
  const [, file, line] = [...text.matchAll(PLACE)].find(([, path = ""]) => !LIBRARY.test(path)) ?? [];
  return file && `${file.replace(/^\/+app\//, "")}:${line}`;
}

/** Describes a `testcase`, whose `failure` or `error` element is `problem`. */
function failedTest({ attributes }: XmlElement, problem: XmlElement): FailedTest {
  const { name = "a test without a name", classname = "", file, line } = attributes;
  const isClassRedundant = classname === "" || classname === "test" || name.startsWith(classname);

  const { message = "" } = problem.attributes;
  const text = problem.text.replace(PROGRESS_LINE, "").trim();
  // pytest's "collection failure" is a traceback, which ends with the reason.
  const isCollectionFailure = message.startsWith("collection");
  const body = isCollectionFailure ? text.slice(-MAX_MESSAGE_LENGTH) : text;
  const usesBody = EMPTY_MESSAGE.test(message) && body !== "";

  const declaredPlace = file !== undefined && line !== undefined ? `${file}:${line}` : undefined;
  return {
    name: isClassRedundant ? name : `${classname}.${name}`,
    message: (usesBody ? body : message).slice(0, MAX_MESSAGE_LENGTH).trim(),
    place: placeInText(text.slice(0, 50_000)) ?? declaredPlace,
  };
}

/** Undefined if the text is not a JUnit report. */
export function readJunit(text: string): JunitReport | undefined {
  if (!text.includes("<testsuite")) return undefined;
  let root: XmlElement | null;
  try {
    // Runners copy a test's output, with its colours, although XML forbids those characters.
    const clean = text.replace(/(?![\n\t\r])\p{Cc}(\[[\d;]*m)?|(&#27;|&?#x1b;?)(\[[\d;]*m)?/giu, "").trim();
    root = parseXml(clean, { ignoreUndefinedEntities: true }).root;
  } catch {
    return undefined;
  }
  if (root === null || !/^testsuites?$/.test(root.name)) return undefined;
  // A runner that retries a test writes one entry for each attempt.
  const ran = casesIn(root).filter((test) => !childrenOf(test).some(({ name }) => name === "skipped"));
  const lastEntries = new Map(ran.map((test) => [identityOf(test), test]));
  const failures = ran.flatMap((test): FailedTest[] => {
    const problem = problemOf(test);
    const last = lastEntries.get(identityOf(test)) as XmlElement;
    if (problem === undefined) return [];
    const hasPassedLater = last.parent === test.parent && problemOf(last) === undefined;
    return [{ ...failedTest(test, problem), ...(hasPassedLater && { hasPassedLater }) }];
  });
  return { tests: ran.length, failures };
}
