"""A job must not be able to import this module."""

from functools import cache as task


@task
def main():
    open("trapped", "w").close()


main()
