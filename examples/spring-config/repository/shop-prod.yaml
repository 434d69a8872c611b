shop:
  greeting: Welcome
