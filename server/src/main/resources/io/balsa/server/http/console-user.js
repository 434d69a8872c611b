// Who is signed in. The credentials are only in this page's memory, so a reload signs out.
/* global NO_RESPONSE, Poller, TIMEOUT_MILLIS, claimLink, element, focusView, printable, refreshAll, replaceInput, request, sentence, show,
   watchCluster */
/* exported askToSignIn, prefixesFor, readUser */
'use strict';

const user = {
  // The value of the header; undefined if the cluster has no users, or if the browser identifies the user, as with a certificate.
  authorization: undefined,
  // Undefined until the node has said it, and empty if the cluster has no users.
  name: undefined,
  // The last name that was not empty. Unsaved text and filters are that user's, also while the cluster has no users.
  owner: undefined,
  // They only decide what the page offers: the cluster checks each request.
  rights: undefined,
  // While this holds, the page shows only the form, and sends no reads.
  mustSignIn: false,
};

// How far the page was scrolled when the form took its place.
let scrollBeforeSignIn = 0;

// The prefixes of the names for which the user has one of these rights. While they are not known, the cluster decides.
function prefixesFor(...wanted) {
  const prefixes = user.rights?.filter(({right}) => right === 'administer' || wanted.includes(right)).map(({prefix}) => prefix);
  return [...new Set(prefixes ?? [''])].sort();
}

function setUser({name, rights}) {
  if (name === user.name && JSON.stringify(rights) === JSON.stringify(user.rights)) return;
  const isOtherUser = name !== user.name;
  if (user.name !== undefined && isOtherUser) {
    for (const poller of Poller.all) poller.clear();
  }
  // A draft outlasts the start of authentication, and a cluster that loses its users. It goes only when another user takes over.
  if (name !== '' && user.owner !== undefined && name !== user.owner) {
    scrollBeforeSignIn = 0;
    document.dispatchEvent(new Event('userchange'));
  }
  Object.assign(user, {name, rights, owner: name || user.owner});
  if (isOtherUser && name !== '') claimLink();
  show(element('user-name'), printable(name));
  element('user').hidden = name === '';
  document.dispatchEvent(new Event('rightschange'));
}

async function readUser(read) {
  setUser(await read('/v1/user'));
}

function showSignIn(mustSignIn) {
  user.mustSignIn = mustSignIn;
  element('sign-in').hidden = !mustSignIn;
  // What is hidden takes no keystrokes, and keeps its text.
  element('page').hidden = mustSignIn;
  // A page can't take back a certificate.
  element('sign-out').hidden = user.authorization === undefined;
}

// The node does not tell a stranger why it rejects credentials, but this page knows that they were valid.
function whySignedOut(refusal) {
  if (refusal.anonymous) return 'This cluster has users. Enter your name and password, or a token.';
  if (user.authorization === undefined) return sentence(refusal.message);
  return user.authorization.startsWith('Basic ') ? 'The password has changed, or the user was removed.' : 'The token has expired, or was removed.';
}

function askToSignIn(refusal) {
  if (user.mustSignIn) return;
  scrollBeforeSignIn = document.documentElement.scrollTop;
  showSignIn(true);
  document.title = 'Sign in – Balsa';
  show(element('sign-in-reason'), whySignedOut(refusal));
  show(element('sign-in-problem'), user.owner ? `Sign in again. Unsaved text is kept only for ${printable(user.owner)}.` : '');
  // Not an input, since the reader may be in the middle of typing a value.
  element(user.name === undefined ? 'sign-in-name' : 'sign-in-title').focus();
}

// Without a name, the secret is a token.
function authorizationOf(name, secret) {
  const bytes = text => String.fromCharCode(...new TextEncoder().encode(text));
  return name === '' ? `Bearer ${bytes(secret.trim())}` : `Basic ${btoa(bytes(`${name}:${secret}`))}`;
}

element('sign-in-form').addEventListener('submit', async event => {
  event.preventDefault();
  const authorization = authorizationOf(element('sign-in-name').value, element('sign-in-secret').value);
  element('sign-in-submit').disabled = true;
  show(element('sign-in-problem'), '');
  try {
    const found = await request('/v1/user', {signal: AbortSignal.timeout(TIMEOUT_MILLIS)}, authorization);
    user.authorization = authorization;
    replaceInput('sign-in-secret', '');
    showSignIn(false);
    setUser(found);
    focusView();
    document.documentElement.scrollTop = scrollBeforeSignIn;
    document.dispatchEvent(new Event('signin'));
    watchCluster();
    refreshAll();
  } catch (failure) {
    show(element('sign-in-problem'), `You are not signed in: ${failure.status ? failure.message : NO_RESPONSE}.`);
    element('sign-in-secret').select();
  }
  element('sign-in-submit').disabled = false;
});

// This loads the page again, which forgets the credentials, all data and the link. The editor asks first if it has unsaved text.
element('sign-out').addEventListener('click', () => location.replace(location.href.split('#')[0]));
