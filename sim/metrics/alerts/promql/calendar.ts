/** PromQL's date functions, from seconds since 1970 in UTC. */

const DAY = 86_400;
const DAYS_IN_400_YEARS = 146_097;

const isLeap = (year: number): boolean => year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
const modulo = (value: number, by: number): number => ((value % by) + by) % by;

function dateOf(seconds: number): { year: number; month: number; day: number; yearDay: number; monthDays: number } {
  const days = Math.floor(seconds / DAY);
  let year = 1970 + 400 * Math.floor(days / DAYS_IN_400_YEARS);
  let left = modulo(days, DAYS_IN_400_YEARS);
  for (; left >= 365 + Number(isLeap(year)); year += 1) left -= 365 + Number(isLeap(year));
  const yearDay = left + 1;
  const lengths = [31, 28 + Number(isLeap(year)), 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
  let month = 0;
  for (; left >= lengths[month]!; month += 1) left -= lengths[month]!;
  return { year, month: month + 1, day: left + 1, yearDay, monthDays: lengths[month]! };
}

export const calendar: { readonly [name: string]: (seconds: number) => number } = {
  minute: (seconds) => modulo(Math.floor(seconds / 60), 60),
  hour: (seconds) => modulo(Math.floor(seconds / 3600), 24),
  day_of_week: (seconds) => modulo(Math.floor(seconds / DAY) + 4, 7),
  day_of_month: (seconds) => dateOf(seconds).day,
  day_of_year: (seconds) => dateOf(seconds).yearDay,
  days_in_month: (seconds) => dateOf(seconds).monthDays,
  month: (seconds) => dateOf(seconds).month,
  year: (seconds) => dateOf(seconds).year,
};
