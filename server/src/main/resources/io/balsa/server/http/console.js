// What all parts of the console share: texts and requests. Texts of users are set as text, never as HTML.
/* global askToSignIn, user */
/* exported CONTROL_CHARACTERS, NO_GENERATION, NO_RESPONSE, REFRESH_MILLIS, TIMEOUT_MILLIS, TYPING_MILLIS, abridged, counted, duration,
   element, number, pathOf, printable, replaceInput, request, sentence, shortened, show */
'use strict';

const REFRESH_MILLIS = 2000;
const TIMEOUT_MILLIS = 10_000;
// While a reader types, not each letter is a request.
const TYPING_MILLIS = 200;
const LONGEST_TEXT = 200;
const NAME_END = 50;
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;

const element = id => document.getElementById(id);
const number = value => value.toLocaleString('en');
const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;

function duration(millis) {
  if (millis < 1000) return `${millis} ms`;
  const seconds = Math.floor(millis / 1000);
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)} h ${Math.floor(seconds % 3600 / 60)} min`;
  return `${Math.floor(seconds / 86_400)} d ${Math.floor(seconds % 86_400 / 3600)} h`;
}

// Hidden characters of a name as escapes, as the commands print them. Letters of some languages, and emoji, need the two exceptions.
const HIDDEN = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
// Nobody sees white space at either end.
const OUTER_SPACE = /^\s+|\s+$/g;
const escaped = hidden => hidden.split('')
  .map(unit => ({'\n': '\\n', '\r': '\\r', '\t': '\\t', ' ': '␣'})[unit] ?? `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`).join('');
const printable = text => text.replace(OUTER_SPACE, escaped).replace(HIDDEN, escaped);

function show(target, text) {
  // An unchanged text stays, so that a reader can select it, and a screen reader does not repeat it.
  if (target.textContent !== text) target.textContent = text;
  if (target.matches('.failure, .advice, .age, .absence, .count')) target.hidden = text === '';
}

// Setting the value would keep the input's undo history, which has the text of another key, and perhaps of another user.
function replaceInput(id, value) {
  element(id).replaceWith(Object.assign(element(id).cloneNode(), {value}));
}

function sentence(text) {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`;
}

function shortened(text) {
  const characters = [...text];
  return characters.length <= LONGEST_TEXT ? text : `${characters.slice(0, LONGEST_TEXT).join('')}…`;
}

// A long name keeps its end, which tells it from its neighbors.
function abridged(name) {
  const characters = [...name];
  return characters.length <= LONGEST_TEXT ? name : `${characters.slice(0, NAME_END).join('')}…${characters.slice(-NAME_END).join('')}`;
}

// ---- requests ------------------------------------------------------------------------------------------------------

const NO_RESPONSE = 'the node does not respond. It may have stopped, or be out of reach';

// A cluster has no generation before its first write.
const NO_GENERATION = '0';

// The Java client begins a message with its own name for the request, such as "compare-and-set 'key'". A reader needs only the cause.
const OPERATION = /^[^':]*(?:'.*'[^':]*)? was (?:refused|not applied|not answered|not sent): /s;

// It has the fields of the response, such as `code`.
class Refusal extends Error {
  constructor(status, fields) {
    super(fields.error?.replace(OPERATION, ''));
    Object.assign(this, fields, {status});
  }
}

function reasonIn(text) {
  try {
    return {error: text, ...JSON.parse(text)};
  } catch {
    return {error: text.trim()};
  }
}

// Parameters that are empty or false are left out.
function pathOf(path, parameters) {
  return `${path}?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value))}`;
}

// A failure without a status has had no response. The node rejects a request with another generation than its own.
async function request(path, {generation, ...options}, authorization = user.authorization) {
  const headers = {
    ...options.headers,
    // With this header, the node does not make the browser ask for a password.
    'Balsa-Console': 'true',
    ...authorization && {Authorization: authorization},
    ...generation && {'Balsa-Generation': generation},
  };
  // Without the origin, the path would have the password in it if the address of the page has one, and fetch refuses that.
  // The path is relative to the page, since a reverse proxy may serve it under a prefix.
  const response = await fetch(new URL(`.${path}`, location.origin + location.pathname), {...options, headers});
  const text = await response.text();
  if (response.ok) return JSON.parse(text);
  const refusal = new Refusal(response.status, reasonIn(text));
  if (response.status === 401 && authorization === user.authorization) askToSignIn(refusal);
  throw refusal;
}
