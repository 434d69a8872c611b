// The views, the navigation between them, and the link to what is on the page.
/* global element, show, user */
/* exported claimLink, showCount */
'use strict';

// A parameter of a link is named after a section, as in "locks" or "locks.only", and belongs to the view with that section.
const viewOf = parameter => element(parameter.split('.')[0])?.closest('[data-view]')?.dataset.view;

// The filters, pages and open panels. The fragment of the page's URL, which no server sees, has those of the open view.
const link = {
  view: undefined,
  // The pairs of a name and a value, of all views, so that a reader finds a view as they left it.
  parameters: [],
  get: name => link.parameters.filter(([other]) => other === name).map(([, value]) => value),
  set(name, values) {
    link.parameters = [...link.parameters.filter(([other]) => other !== name), ...values.map(value => [name, value])];
    // Browsers ignore a page that changes its URL too often, and each keystroke in a filter sets several parameters.
    if (location.hash !== fragmentOf(link.view)) history.replaceState(history.state, '', fragmentOf(link.view));
    showNavigation();
  },
  // Lets the browser's Back button return to the current link.
  remember: () => history.pushState(history.state, '', fragmentOf(link.view)),
  // Calls a function when the page has loaded, and when the reader changes the URL.
  follow: action => document.addEventListener('linkchange', action),
};

function fragmentOf(view) {
  const own = link.parameters.filter(([name]) => viewOf(name) === view);
  return `#${own.length > 0 ? new URLSearchParams(own) : view}`;
}

function showNavigation() {
  for (const container of document.querySelectorAll('[data-view]')) {
    const {view} = container.dataset;
    container.hidden = view !== link.view;
    element(`to-${view}`).href = fragmentOf(view);
    element(`to-${view}`).setAttribute('aria-current', view === link.view ? 'page' : 'false');
  }
}

// The heading of the open panel, or else that of the view.
function focusView() {
  document.querySelector('[data-view]:not([hidden]) > section:not([hidden]) > h2').focus({preventScroll: true});
}

// An entry of the tab's history belongs to the first user who has it open, and leads any other to the overview. A pasted link is a new entry.
function claimEntry() {
  if (!user.name) return;
  const owner = history.state?.user ?? user.name;
  history.replaceState({user: user.name}, '', owner === user.name ? undefined : '#overview');
}

// Called once the user is known. Nothing stays of what another user had open in this tab, be it before a reload.
function claimLink() {
  if ((history.state?.user ?? user.name) !== user.name) link.parameters = [];
  followLink();
}

// The last parameter chooses the view. The views that the link does not name stay as they are.
function followLink() {
  claimEntry();
  const parameters = [...new URLSearchParams(location.hash.slice(1))].filter(([name]) => viewOf(name));
  const before = link.view;
  link.view = viewOf(parameters.at(-1)?.[0] ?? 'overview');
  const named = parameters.map(([name]) => viewOf(name));
  link.parameters = [...link.parameters.filter(([name]) => !named.includes(viewOf(name))), ...parameters.filter(([, value]) => value)];
  showNavigation();
  document.dispatchEvent(new Event('linkchange'));
  if (link.view === before) return;
  if (before !== undefined) focusView();
  document.documentElement.scrollTop = 0;
  document.dispatchEvent(new Event('viewchange'));
}

// Shows in the navigation what needs attention in a view. An empty text says that nothing does.
function showCount(view, {text, meaning, isAlarming = false}) {
  const count = element(`to-${view}`).querySelector('.count');
  show(count, text);
  count.title = text && meaning;
  count.setAttribute('aria-label', count.title);
  count.classList.toggle('alarming', isAlarming);
}

document.addEventListener('DOMContentLoaded', followLink);
addEventListener('hashchange', followLink);

// What is scrolled into view must not end up behind the navigation and the banner.
new ResizeObserver(() => {
  document.documentElement.style.scrollPaddingTop = `${element('top').offsetHeight + 24}px`;
}).observe(element('top'));
