"""A job must not be able to import this module."""


def main():
    open("trapped", "w").close()


main()
