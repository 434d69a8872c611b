shop:
  greeting: Welcome to the test shop
