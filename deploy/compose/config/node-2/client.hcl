# Settings and checks for client-2 go here.
