// Numbers, durations and times as text. Times are in the browser's time zone.
'use strict';

const SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR;

const numberText = number => number.toLocaleString('en');
const counted = (count, noun) => `${numberText(count)} ${noun}${count === 1 ? '' : 's'}`;
const sentence = text => `${text[0].toUpperCase()}${text.slice(1)}.`;

function durationText(ms) {
  const s = Math.max(0, Math.floor(ms / SECOND));
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min ${s % 60} s`;
  if (s < 86400) return `${Math.floor(s / 3600)} h ${Math.floor(s % 3600 / 60)} min`;
  return `${Math.floor(s / 86400)} d ${Math.floor(s % 86400 / 3600)} h`;
}

const secondsText = ms => `${(ms / SECOND).toFixed(1)} s`;

function preciseDurationText(ms) {
  if (ms < SECOND) return `${Math.round(ms)} ms`;
  return ms < 10 * SECOND ? secondsText(ms) : durationText(ms);
}

const twoDigits = number => String(number).padStart(2, '0');
const dayText = date => `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;
const minuteText = date => `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}`;
const secondText = date => `${minuteText(date)}:${twoDigits(date.getSeconds())}`;

/** A time, with its date unless that is the day of `now`. */
function timeText(time, now) {
  const date = new Date(time);
  return dayText(date) === dayText(new Date(now)) ? secondText(date) : `${dayText(date)} ${secondText(date)}`;
}
